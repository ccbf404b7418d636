namespace FedActors.Export.OpenTelemetry;

/// <summary>Sends what this process tells of itself to an OpenTelemetry collector, where the usual variables name one.</summary>
internal static class Telemetry
{
    /// <summary>The name of FedActors' meter and of its source of traces.</summary>
    public const string Name = "FedActors";

    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>Starts it.</summary>
    /// <param name="service">What the process is, such as fedactors-seed.</param>
    /// <param name="environment">The environment's variables.</param>
    /// <param name="log">Its lines are sent, too; null for none.</param>
    /// <returns>Ends it and sends what waits; null where no collector is named, and nothing of OpenTelemetry is loaded.</returns>
    public static IDisposable? Start(string service, Func<string> instance, Func<string, string?> environment, HostLog? log = null)
    {
        bool isOff = string.Equals(environment("OTEL_SDK_DISABLED"), "true", StringComparison.OrdinalIgnoreCase);
        bool Wants(string signal) => !isOff && (environment($"OTEL_{signal}_EXPORTER") is not { Length: > 0 } named
                || named.Split(',', StringSplitOptions.TrimEntries).Contains("otlp", StringComparer.OrdinalIgnoreCase))
            && (environment(Endpoint) is { Length: > 0 } || environment($"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT") is { Length: > 0 });
        (bool traces, bool metrics, bool logs) = (Wants("TRACES"), Wants("METRICS"), log is not null && Wants("LOGS"));
        return traces || metrics || logs ? OtlpExport.Start(service, instance(), traces, metrics, logs, log) : null;
    }
}
