package io.quorate.tiers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Surefire's report of one test class.
 *
 * @param module the folder of the module, relative to the project
 * @param seconds the wall-clock time of the class
 */
record Report(String module, String testClass, double seconds, List<Result> results) {

    enum Outcome {
        PASSED,
        FAILED,
        SKIPPED
    }

    /**
     * The result of one test, or of one of its repetitions.
     *
     * @param type the class that ran the test, which may be nested and may have inherited the method
     * @param reason why the test was skipped, or an empty string
     */
    record Result(String type, String method, Outcome outcome, String reason) {}

    static Report read(String module, Path file) {
        try {
            Element suite = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(file.toFile())
                    .getDocumentElement();
            return new Report(
                    module,
                    suite.getAttribute("name"),
                    Double.parseDouble(suite.getAttribute("time").replace(",", "")),
                    children(suite, "testcase").map(Report::result).toList());
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("cannot read " + file, e);
        }
    }

    private static Result result(Element test) {
        String type = test.getAttribute("classname").replaceFirst("[(\\[].*", "");
        String method = test.getAttribute("name").replaceFirst("(?s)[^\\w].*", "");
        if (Stream.concat(children(test, "failure"), children(test, "error"))
                .findAny()
                .isPresent()) {
            return new Result(type, method, Outcome.FAILED, "");
        }
        return children(test, "skipped")
                .map(skipped -> new Result(type, method, Outcome.SKIPPED, reason(skipped)))
                .findAny()
                .orElse(new Result(type, method, Outcome.PASSED, ""));
    }

    private static String reason(Element skipped) {
        String text = skipped.hasAttribute("message") ? skipped.getAttribute("message") : skipped.getTextContent();
        return text.lines().findFirst().orElse("").replaceFirst(".*Assumption failed: ", "");
    }

    private static Stream<Element> children(Element parent, String name) {
        NodeList nodes = parent.getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i));
    }
}
