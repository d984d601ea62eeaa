package io.quorate.benchmarks;

/**
 * The result of one measurement.
 *
 * @param value in the unit of its row
 * @param median the median latency of an operation in milliseconds; not a number if the row has none
 * @param high the 99th percentile of the latency, or the longest of a few
 * @param cpuMicros the CPU time of all processes for an operation; not a number if the row has none
 * @param serverCpuMillis the part of that time outside of the clients' process, in milliseconds
 */
record Figure(double value, double median, double high, double cpuMicros, double serverCpuMillis) {

    static Figure of(double value) {
        return new Figure(value, Double.NaN, Double.NaN, Double.NaN, Double.NaN);
    }

    /** Reads what {@link #toString} wrote. */
    static Figure parse(String text) {
        String[] numbers = text.split(" ", -1);
        return new Figure(
                Double.parseDouble(numbers[0]),
                Double.parseDouble(numbers[1]),
                Double.parseDouble(numbers[2]),
                Double.parseDouble(numbers[3]),
                Double.parseDouble(numbers[4]));
    }

    @Override
    public String toString() {
        return value + " " + median + " " + high + " " + cpuMicros + " " + serverCpuMillis;
    }
}
