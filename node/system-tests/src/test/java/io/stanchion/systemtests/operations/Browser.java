package io.stanchion.systemtests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.Timeouts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Level;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/**
 * Headless Chromium. Its actions wait for their element. {@link #close} fails if a script has failed, or a page has tried to reach another server:
 * the content security policy logs such an attempt, and the browser resolves no other host.
 */
final class Browser implements AutoCloseable {
    private static final String FIND_CONTROL = """
            const scope = [...document.querySelectorAll('dialog[open]')].at(-1) ?? document;
            const all = [...scope.querySelectorAll('button, a, summary, label')].filter(each => each.checkVisibility() && !each.disabled);
            const found = all.find(each => each.innerText.trim() === arguments[0]) ?? all.find(each => each.innerText.includes(arguments[0]));
            found?.scrollIntoView({block: 'center', inline: 'center'});
            return found;
            """;

    private final ChromeDriver driver;
    private final Set<String> servers = new HashSet<>();

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Names both programs, so that Selenium downloads neither. */
    static Browser start() {
        ChromeOptions options = new ChromeOptions()
                .setBinary(fileOf(ExternalProgram.CHROMIUM))
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-component-update",
                        "--hide-scrollbars",
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // Chromium refuses to start as root with it
        }
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "SEVERE"));
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(fileOf(ExternalProgram.CHROMEDRIVER))
                .withTimeout(Timeouts.TIMEOUT)
                .build();
        Browser browser = new Browser(new ChromeDriver(service, options));
        browser.resize(1360, 960);
        return browser;
    }

    private static File fileOf(ExternalProgram program) {
        return new File(program.command().command().get(0));
    }

    ChromeDriver driver() {
        return driver;
    }

    void phone() {
        resize(390, 844);
    }

    private void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    void open(String url) {
        servers.add(URI.create(url).resolve("/").toString());
        driver.get(url);
    }

    /** Clicks the button, link, label or folded line with this text, or else the first that contains it. */
    void click(String text) {
        eventually(() -> assertThat(driver.executeScript(FIND_CONTROL, text))
                .as("a control with the text %s", text)
                .isInstanceOfSatisfying(WebElement.class, WebElement::click));
    }

    /** Replaces the text of a field. */
    void type(String selector, String text) {
        eventually(() -> driver.findElement(By.cssSelector(selector))
                .sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text));
    }

    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** The visible text of each element that matches. Numbers have ordinary blanks. */
    List<String> texts(String selector) {
        List<?> found = (List<?>) driver.executeScript(
                "return [...document.querySelectorAll(arguments[0])].filter(each => each.checkVisibility()).map(each => each.innerText ?? each.textContent)",
                selector);
        return found.stream()
                .map(text -> text.toString().replace('\u202f', ' ').strip())
                .toList();
    }

    void awaitText(String... texts) {
        eventually(() -> assertThat(texts("body").get(0)).contains(texts));
    }

    void awaitNoText(String... texts) {
        eventually(() -> assertThat(texts("body").get(0)).doesNotContain(texts));
    }

    private void eventually(ThrowingRunnable step) {
        await().pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(WebDriverException.class)
                .untilAsserted(step);
    }

    /** Leaves a picture in {@code target/screenshots}, for people to look at. */
    void screenshot(String name) throws IOException {
        Path directory = Files.createDirectories(Path.of("target", "screenshots"));
        Files.write(directory.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
    }

    /** The errors since the last call. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().equals(Level.SEVERE))
                .map(LogEntry::getMessage)
                .filter(message -> !isRefusal(message))
                .toList();
    }

    /** The console expects that a node refuses a request, or is down. A missing file of the console is an error. */
    private boolean isRefusal(String message) {
        return message.contains("Failed to load resource")
                && !message.contains("status of 500")
                && servers.stream()
                        .anyMatch(server -> message.startsWith(server) && !message.startsWith(server + "ui"));
    }

    @Override
    public void close() {
        try {
            assertThat(errors()).as("errors in the browser").isEmpty();
        } finally {
            driver.quit();
        }
    }
}
