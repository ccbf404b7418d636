namespace FedActors.Cli.Commands;

/// <param name="examples">Complete command lines to show in the help.</param>
internal sealed class DocumentedCommand(string name, string description, params string[] examples) : Command(name, description)
{
    public IReadOnlyList<string> Examples { get; } = examples;

    public void Add(IEnumerable<Option> options)
    {
        foreach (Option option in options)
        {
            Add(option);
        }
    }

    public DocumentedCommand Does(Action<ParseResult> action)
    {
        SetAction(action);
        return this;
    }

    /// <summary>Sets an action that returns an exit code.</summary>
    public DocumentedCommand Does(Func<ParseResult, int> action)
    {
        SetAction(action);
        return this;
    }

    public DocumentedCommand Asks(Action<ClusterConnection, ParseResult> answer, bool isForNodes = false)
    {
        Add([Cli.Arguments.Options.Json, .. KitOptions.Chosen]);
        return Does(parsed =>
        {
            using ClusterConnection connection = KitOptions.Open(parsed, isForNodes);
            answer(connection, parsed);
        });
    }
}
