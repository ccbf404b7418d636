namespace FedActors.Cli.Screens;

/// <summary>Prints the messages of the library's operations.</summary>
internal sealed class Terminal
{
    private readonly bool _reservesOutput;

    /// <param name="reservesOutput">Whether standard output is only for the command's result, such as its JSON.</param>
    public Terminal(bool reservesOutput)
    {
        _reservesOutput = reservesOutput;
        Messages = new MessageSink(Print);
    }

    /// <summary>Prints to standard error only.</summary>
    public static MessageSink Errors { get; } = new Terminal(reservesOutput: true).Messages;

    public MessageSink Messages { get; }

    /// <summary>Receives export failures instead of standard error, for a display that they would corrupt.</summary>
    public Action<string>? OnExportFailure { get; set; }

    private void Print(MessageKind kind, string text)
    {
        string printable = Screen.Printable(text);
        switch (kind)
        {
            case MessageKind.ExportFailure when OnExportFailure is not null:
                OnExportFailure(text);
                break;
            case MessageKind.Warning or MessageKind.ExportFailure:
                Console.Error.WriteLine($"fedactors: warning: {printable}");
                break;
            case MessageKind.Note:
                Console.Error.WriteLine($"fedactors: {printable}");
                break;
            case MessageKind.Information or MessageKind.Progress when !_reservesOutput:
                Console.Out.WriteLine(printable);
                break;
            case MessageKind.Information or MessageKind.Status:
                Console.Error.WriteLine(printable);
                break;
            case MessageKind.TrainerOutput:
                Console.Error.WriteLine(text);
                break;
        }
    }
}
