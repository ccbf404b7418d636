using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace FedActors.Export.OpenTelemetry;

/// <summary>OpenTelemetry's own way to a collector; all its settings are the variables that it documents.</summary>
internal sealed class OtlpExport : IDisposable
{
    private const int EndMaxMilliseconds = 2000;

    // Of this runtime, of the server, and of the sessions with nodes.
    private static readonly string[] s_meters = [Telemetry.Name, $"{Telemetry.Name}.Network", "System.Runtime"];

    private readonly OpenTelemetrySdk _sdk;
    private readonly HostLog? _log;
    private readonly Action<LogEntry>? _copy;
    private readonly CollectorFailureLog? _trouble;

    private OtlpExport(Action<ResourceBuilder> process, bool traces, bool metrics, bool logs, HostLog? log)
    {
        _trouble = log is null ? null : new CollectorFailureLog(log);

        // Only UseOtlpExporter reads the variables of single signals. It exports all three, so an unwanted signal gets no source.
        _sdk = OpenTelemetrySdk.Create(builder =>
        {
            builder.Services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Trace));
            builder.ConfigureResource(process)
                .WithTracing(tracing => tracing.AddSource(traces ? [Telemetry.Name] : []))
                .WithMetrics(metering => metering.AddMeter(metrics ? s_meters : []))
                .WithLogging(null, options => options.IncludeFormattedMessage = true)
                .UseOtlpExporter();
        });
        if (!logs || (_log = log) is null)
        {
            return;
        }

        ILogger lines = _sdk.GetLoggerFactory().CreateLogger(Telemetry.Name);
        _copy = lines.Event;

        // A program's own log and the page's news take lines there, too.
        log!.Copy += _copy;
    }

    public static OtlpExport Start(string service, string instance, bool traces, bool metrics, bool logs, HostLog? log) => new(
        process => process.Clear().AddService(service, serviceVersion: HostSoftware.Version, autoGenerateServiceInstanceId: false, serviceInstanceId: instance)
            .AddTelemetrySdk().AddEnvironmentVariableDetector(), traces, metrics, logs, log);

    /// <summary>Sends what waits; a collector that is away is not waited for.</summary>
    public void Dispose()
    {
        _log?.Copy -= _copy;
        Task[] ends =
        [
            Task.Run(() => _sdk.TracerProvider.Shutdown(EndMaxMilliseconds)), Task.Run(() => _sdk.MeterProvider.Shutdown(EndMaxMilliseconds)),
            Task.Run(() => _sdk.LoggerProvider.Shutdown(EndMaxMilliseconds)),
        ];
        Task.WaitAll([Task.WhenAll(ends).ContinueWith(_ => _sdk.Dispose(), TaskScheduler.Default)], EndMaxMilliseconds);
        _trouble?.Dispose();
    }
}
