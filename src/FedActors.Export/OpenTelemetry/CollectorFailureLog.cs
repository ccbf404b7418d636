using System.Diagnostics.Tracing;

namespace FedActors.Export.OpenTelemetry;

/// <summary>Says once that a collector takes nothing: OpenTelemetry tells that to event listeners alone.</summary>
internal sealed class CollectorFailureLog(ILogger log) : EventListener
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
            // The last part is an exception with all its lines.
            string reason = $"{eventData.Payload?.LastOrDefault()}".Split('\n')[0].Trim();
            log.Event(LogLevel.Warning, "export-trouble", $"OpenTelemetry's collector does not take what it is sent: {reason}. Nothing waits for it", ("reason", reason));
        }
    }
}
