package io.stanchion.node.config.security;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.Jwt;
import io.stanchion.gateway.security.jwt.OperatorJwt;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** Reads the setting {@code operator} of nats-server: the JWT of an operator or the file with it, or a list of them. */
public final class OperatorsType implements ValueType<List<OperatorJwt>> {
    @Override
    public List<OperatorJwt> read(ConfigValue value) throws InvalidValueException {
        return ValueTypes.readList(value, this);
    }

    @Override
    public List<OperatorJwt> parse(String text) throws InvalidValueException {
        if (text.isEmpty()) {
            return List.of();
        }
        String inline = Jwt.inText(text);
        String token = inline == null ? Jwt.inText(content(text)) : inline;
        if (token == null) {
            throw new InvalidValueException("there is no JWT in the file " + Secret.withoutLogin(text));
        }
        try {
            return List.of(OperatorJwt.decode(token));
        } catch (JwtException e) {
            throw new InvalidValueException("the JWT " + e.getMessage());
        }
    }

    private static String content(String file) throws InvalidValueException {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException e) {
            throw new InvalidValueException(
                    "cannot read the file " + Secret.withoutLogin(file) + ": " + IoErrors.of(e));
        } catch (InvalidPathException e) {
            throw new InvalidValueException("this cannot be the name of a file");
        }
    }

    @Override
    public String show(List<OperatorJwt> value) {
        return ValueTypes.showList(value, OperatorJwt::token);
    }

    @Override
    public String expected() {
        return "the JWT of an operator, the name of a file with it, or a list of them";
    }
}
