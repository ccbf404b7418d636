using Microsoft.Extensions.Logging;

namespace FedActors.Jobs;

internal static class LoggedMessages
{
    // The notes on a table are lines of a report, in which a warning has this prefix.
    private const string WarningPrefix = "warning: ";

    /// <summary>Without a logger, warnings and waits go to standard error, so that nothing is ignored in silence.</summary>
    public static MessageSink For(ILogger? log) => new((kind, text) =>
    {
        bool isWarning = kind is MessageKind.Warning or MessageKind.ExportFailure
            || text.StartsWith(WarningPrefix, StringComparison.Ordinal);
        if (log is not null)
        {
            log.Log(isWarning ? LogLevel.Warning : LogLevel.Information, "{Message}", text);
        }
        else if (isWarning || kind is MessageKind.Status or MessageKind.Note)
        {
            Console.Error.WriteLine($"fedactors: {text}");
        }
    });
}
