# Installs the Windows archive as docs/reference/windows.md says, and tries a cluster and the service. Needs an administrator, JAVA_HOME,
# and a disposable machine.
param([Parameter(Mandatory)] [string] $Archive)
$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true

$install = "$env:ProgramFiles\Stanchion"
$data = "$env:ProgramData\Stanchion"
$work = New-Item -ItemType Directory "$env:TEMP\stanchion-cluster"
$stanchion = "$install\bin\stanchion.cmd"

function Wait-Until([string] $What, [scriptblock] $Condition) {
    $deadline = (Get-Date).AddSeconds(90)
    while (-not $(try { & $Condition } catch { $false })) {
        if ((Get-Date) -gt $deadline) { throw "timed out: $What" }
        Start-Sleep -Milliseconds 200
    }
}

function Wait-Ready([int] $Port) {
    Wait-Until "ready on port $Port" { Invoke-WebRequest "http://127.0.0.1:$Port/readyz" }
}

function Wait-Messages([int] $Port, [int] $Count) {
    Wait-Until "$Count messages on port $Port" { (Invoke-RestMethod "http://127.0.0.1:$Port/streaming/serverz").total_msgs -eq $Count }
}

function Start-Node([int] $Number) {
    $arguments = "-p 1422$Number -m 1822$Number -dir n$Number -P n$Number.pid -l n$Number.log -cluster_node_id n$Number " +
        '-clustered -cluster_peers "n1=127.0.0.1:16210,n2=127.0.0.1:16220,n3=127.0.0.1:16230"'
    Start-Process $stanchion $arguments -WorkingDirectory $work -PassThru
}

function Test-Cluster {
    $nodes = 1..3 | ForEach-Object { Start-Node $_ }
    1..3 | ForEach-Object { Wait-Ready "1822$_" }
    & $stanchion publish orders first

    # A node that has lost its data copies it from the others.
    & $stanchion -sl "stop=$work\n1.pid"
    $nodes[0].WaitForExit()
    Remove-Item -Recurse "$work\n1"
    2..3 | ForEach-Object { Wait-Ready "1822$_" }
    & $stanchion publish orders second
    $nodes[0] = Start-Node 1
    Wait-Messages 18221 2

    & $stanchion backup "$work\backups"
    & $stanchion backup verify "$work\backups"
    1..3 | ForEach-Object { & $stanchion -sl "term=$work\n$_.pid" }
    foreach ($node in $nodes) {
        $node.WaitForExit()
        if ($node.ExitCode -ne 0) { throw "a node has exited with status $($node.ExitCode)" }
    }
}

function Test-Service {
    New-Item -ItemType Directory "$data\logs", "$install\run" | Out-Null
    Set-Content "$data\stanchion.conf" 'http: 8222', 'streaming { dir: data }'
    # The service does not have the variables of this job.
    $definition = "$install\windows\stanchion-service.xml"
    (Get-Content $definition) -replace '<env name="STANCHION_HEAP"', "<env name=`"JAVA_HOME`" value=`"$env:JAVA_HOME`"/>`$0" | Set-Content $definition
    Invoke-WebRequest https://github.com/winsw/winsw/releases/download/v2.12.0/WinSW-x64.exe -OutFile "$install\windows\stanchion-service.exe"
    & "$install\windows\stanchion-service.exe" install
    icacls $data /inheritance:r /grant '*S-1-5-18:(OI)(CI)F' '*S-1-5-32-544:(OI)(CI)F' 'NT SERVICE\stanchion:(OI)(CI)F'
    icacls "$install\run" /grant 'NT SERVICE\stanchion:(OI)(CI)F'

    Start-Service stanchion
    Wait-Ready 8222
    & $stanchion publish orders first

    Add-Content "$data\stanchion.conf" 'max_connections: 77'
    & $stanchion -sl reload
    Wait-Until 'the reload' { (Invoke-RestMethod http://127.0.0.1:8222/varz).max_connections -eq 77 }

    # Windows starts the service again after a crash.
    $killed = Get-Content "$data\stanchion.pid"
    & $stanchion -sl stop
    Wait-Until 'the restart' { (Get-Content "$data\stanchion.pid") -ne $killed }
    Wait-Messages 8222 1

    Stop-Service stanchion
    if (Test-Path "$data\stanchion.pid") { throw 'the node has not stopped cleanly' }
}

Expand-Archive $Archive $env:ProgramFiles
Rename-Item (Get-Item "$env:ProgramFiles\stanchion-*") Stanchion
try {
    Test-Cluster
    Test-Service
} finally {
    Get-ChildItem "$work\*.log", "$data\logs\*" -ErrorAction Ignore | ForEach-Object { $_.FullName; Get-Content $_ }
}
