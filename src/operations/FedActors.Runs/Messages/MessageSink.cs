namespace FedActors.Runs.Messages;

/// <summary>Passes the messages of an operation to its caller, which decides where they go.</summary>
/// <param name="write">Is called on any thread. The text can come from untrusted files and sites.</param>
internal sealed class MessageSink(Action<MessageKind, string> write)
{
    private string? _lastRepeatedWarning;

    /// <summary>Discards all messages.</summary>
    public static MessageSink None { get; } = new((_, _) => { });

    /// <inheritdoc cref="MessageKind.Warning"/>
    public void Warn(string text) => write(MessageKind.Warning, text);

    public void WarnAll(IEnumerable<string>? warnings)
    {
        foreach (string warning in warnings ?? [])
        {
            Warn(warning);
        }
    }

    /// <summary>Warns unless the last such warning was the same, as in an operation that polls.</summary>
    public void WarnOnce(string text)
    {
        if (Interlocked.Exchange(ref _lastRepeatedWarning, text) != text)
        {
            Warn(text);
        }
    }

    /// <inheritdoc cref="MessageKind.Note"/>
    public void Note(string text) => write(MessageKind.Note, text);

    /// <inheritdoc cref="MessageKind.Status"/>
    public void ReportStatus(string text) => write(MessageKind.Status, text);

    /// <inheritdoc cref="MessageKind.Information"/>
    public void Inform(string text) => write(MessageKind.Information, text);

    /// <inheritdoc cref="MessageKind.Progress"/>
    public void ReportProgress(string text) => write(MessageKind.Progress, text);

    /// <inheritdoc cref="MessageKind.TrainerOutput"/>
    public void RelayTrainerOutput(string text) => write(MessageKind.TrainerOutput, text);

    /// <inheritdoc cref="MessageKind.ExportFailure"/>
    public void ReportExportFailure(string text) => write(MessageKind.ExportFailure, text);
}

internal enum MessageKind
{
    /// <summary>Something may not be what the user intends.</summary>
    Warning,

    /// <summary>A side effect or a limit of the operation, such as a download.</summary>
    Note,

    /// <summary>What the operation has decided, or what it waits for.</summary>
    Status,

    /// <summary>What the operation has read or made, such as a table or packed code.</summary>
    Information,

    /// <summary>A line that matters only to a person who watches.</summary>
    Progress,

    /// <summary>A line that the user's own training code has printed on this machine.</summary>
    TrainerOutput,

    /// <summary>An export of metrics has failed. The run continues.</summary>
    ExportFailure,
}
