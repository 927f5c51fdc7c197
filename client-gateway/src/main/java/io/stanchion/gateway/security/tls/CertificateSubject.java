package io.stanchion.gateway.security.tls;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;

/**
 * The subject of a client certificate, compared with user names by the rules of nats-server. Values are compared exactly. Java's own classes
 * for distinguished names ignore their case, so that {@code CN=ADMIN} would be {@code CN=admin}. Immutable.
 */
public final class CertificateSubject {
    private static final String DOMAIN_COMPONENT = "DC";
    private static final String UNKNOWN = "";

    /** The attribute types that nats-server knows, by their object identifiers. */
    private static final Map<String, String> TYPES = Map.of(
            "2.5.4.3", "CN",
            "2.5.4.5", "SERIALNUMBER",
            "2.5.4.6", "C",
            "2.5.4.7", "L",
            "2.5.4.8", "ST",
            "2.5.4.9", "STREET",
            "2.5.4.10", "O",
            "2.5.4.11", "OU",
            "2.5.4.17", "POSTALCODE",
            "0.9.2342.19200300.100.1.25", DOMAIN_COMPONENT);

    private static final List<String> STANDARD_ORDER =
            List.of("SERIALNUMBER", "CN", "OU", "O", "POSTALCODE", "STREET", "L", "ST", "C");

    /** Of these types, the standard form has only the last value. */
    private static final Set<String> SINGLE_VALUED = Set.of("SERIALNUMBER", "CN");

    private record Attribute(String type, String value) {}

    /** Both lists are in certificate order, which is the reverse of the written order. */
    private final List<Attribute> attributes = new ArrayList<>();

    private final List<Set<Attribute>> rdns = new ArrayList<>();

    public CertificateSubject(X500Principal subject) {
        for (RDN rdn : X500Name.getInstance(subject.getEncoded()).getRDNs()) {
            List<Attribute> members = Stream.of(rdn.getTypesAndValues())
                    .map(CertificateSubject::attribute)
                    .toList();
            attributes.addAll(members);
            rdns.add(Set.copyOf(members));
        }
    }

    /** The user that a certificate names: by an alternative name, or else by its subject. */
    public static Optional<String> findUser(X509Certificate certificate, Collection<String> userNames) {
        return AlternativeNames.userNames(certificate).stream()
                .filter(userNames::contains)
                .findFirst()
                .or(() -> new CertificateSubject(certificate.getSubjectX500Principal()).findIn(userNames));
    }

    private static Attribute attribute(AttributeTypeAndValue encoded) {
        return encoded.getValue() instanceof ASN1String text
                ? new Attribute(TYPES.getOrDefault(encoded.getType().getId(), UNKNOWN), text.getString())
                : new Attribute(UNKNOWN, "");
    }

    /**
     * The user name that stands for this subject. In order of preference, it has all attributes in the same order, all attributes in any
     * order, or the standard form with or without the domain components.
     */
    Optional<String> findIn(Collection<String> userNames) {
        String standard = standardForm();
        String domain = values(DOMAIN_COMPONENT).stream()
                .map(value -> "," + DOMAIN_COMPONENT + "=" + value)
                .collect(Collectors.joining());
        List<Predicate<String>> rules = List.of(
                name -> parse(name).filter(rdns::equals).isPresent(),
                name -> parse(name).filter(this::hasRdnsInAnyOrder).isPresent(),
                (standard + domain)::equals,
                standard::equals);
        return rules.stream()
                .flatMap(rule -> userNames.stream().filter(name -> name.contains("=") && rule.test(name)))
                .findFirst();
    }

    private boolean hasRdnsInAnyOrder(List<Set<Attribute>> other) {
        return other.size() == rdns.size()
                && other.stream()
                        .allMatch(rdn -> Collections.frequency(other, rdn) == Collections.frequency(rdns, rdn));
    }

    /** Empty if the text is not a distinguished name (RFC 2253). */
    private static Optional<List<Set<Attribute>>> parse(String name) {
        try {
            List<Set<Attribute>> parsed = new ArrayList<>();
            for (Rdn rdn : new LdapName(name).getRdns()) {
                Set<Attribute> members = new HashSet<>();
                for (var member : Collections.list(rdn.toAttributes().getAll())) {
                    for (Object value : Collections.list(member.getAll())) {
                        members.add(new Attribute(member.getID().toUpperCase(Locale.ROOT), value.toString()));
                    }
                }
                parsed.add(members);
            }
            return Optional.of(parsed);
        } catch (NamingException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return Optional.empty(); // LdapName throws the unchecked exceptions for bad escapes and empty quotes
        }
    }

    /** The subject as Go prints it: the common types in a fixed order, without all others, such as an e-mail address. */
    public String standardForm() {
        return STANDARD_ORDER.stream()
                .map(type -> values(type).stream()
                        .map(value -> type + "=" + escape(value))
                        .collect(Collectors.joining("+")))
                .filter(rdn -> !rdn.isEmpty())
                .collect(Collectors.joining(","));
    }

    private List<String> values(String type) {
        List<String> values = attributes.stream()
                .filter(attribute -> attribute.type().equals(type))
                .map(Attribute::value)
                .toList();
        return SINGLE_VALUED.contains(type) && values.size() > 1 ? List.of(values.get(values.size() - 1)) : values;
    }

    private static String escape(String value) {
        return value.replaceAll("[,+\"\\\\<>;]|\\A[ #]| \\z", "\\\\$0");
    }
}
