using System.Diagnostics.Tracing;

namespace FedActors.Export.OpenTelemetry;

/// <summary>
/// Logs the first failure to export to a collector. OpenTelemetry reports such failures only to event listeners.
/// </summary>
/// <param name="hasLogin">Whether a collector's address has a login, of which the library's reasons can quote any part.</param>
internal sealed class CollectorFailureLog(ILogger log, bool hasLogin) : EventListener
{
    private int _isSaid;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "OpenTelemetry-Exporter-OpenTelemetryProtocol")
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (Interlocked.Exchange(ref _isSaid, 1) == 0)
        {
            // The last payload item is an exception with its stack trace; keep its first line.
            string reason = hasLogin ? $"{eventData.EventName}; the details are withheld, because the address has a login"
                : Core.LoginAddress.HideIn($"{eventData.Payload?.LastOrDefault()}".Split('\n')[0].Trim());
            log.Event(LogLevel.Warning, "export-trouble", $"Export to the OpenTelemetry collector failed: {reason}. The run is "
                + "not affected", ("reason", reason));
        }
    }
}
