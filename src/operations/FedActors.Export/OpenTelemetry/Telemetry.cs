namespace FedActors.Export.OpenTelemetry;

/// <summary>
/// Exports this process's traces, metrics and logs if the standard environment variables specify an OpenTelemetry collector.
/// </summary>
internal static class Telemetry
{
    /// <summary>The name of the FedActors meter and activity source.</summary>
    public const string Name = "FedActors";

    private const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>Starts the export.</summary>
    /// <param name="service">The service name, such as <c>fedactors-seed</c>.</param>
    /// <param name="environment">Looks up an environment variable.</param>
    /// <param name="log">A log whose entries are also exported, or null.</param>
    /// <returns>
    /// An object that flushes and stops the export when disposed. Null if no collector is configured; OpenTelemetry is then not
    /// loaded.
    /// </returns>
    public static IDisposable? Start(string service, Func<string> instance, Func<string, string?> environment, HostLog? log = null)
    {
        bool Wants(string signal) => Exports(signal, environment);
        (bool traces, bool metrics, bool logs) = (Wants("TRACES"), Wants("METRICS"), log is not null && Wants("LOGS"));
        string[] endpoints = [Endpoint, EndpointOf("TRACES"), EndpointOf("METRICS"), EndpointOf("LOGS")];
        bool hasLogin = endpoints.Any(name => environment(name)?.Contains('@') == true);
        return traces || metrics || logs ? OtlpExport.Start(service, instance(), traces, metrics, logs, log, hasLogin) : null;
    }

    public static bool IsConfigured(Func<string, string?> environment) =>
        Exports("TRACES", environment) || Exports("METRICS", environment) || Exports("LOGS", environment);

    private static string EndpointOf(string signal) => $"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT";

    private static bool Exports(string signal, Func<string, string?> environment)
    {
        bool isOff = string.Equals(environment("OTEL_SDK_DISABLED"), "true", StringComparison.OrdinalIgnoreCase);
        bool usesOtlp = environment($"OTEL_{signal}_EXPORTER") is not { Length: > 0 } named
            || named.Split(',', StringSplitOptions.TrimEntries).Contains("otlp", StringComparer.OrdinalIgnoreCase);
        bool hasEndpoint =
            environment(Endpoint) is { Length: > 0 } || environment(EndpointOf(signal)) is { Length: > 0 };
        return !isOff && usesOtlp && hasEndpoint;
    }
}
