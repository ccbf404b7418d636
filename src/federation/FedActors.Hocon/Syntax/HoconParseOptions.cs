namespace FedActors.Hocon.Syntax;

/// <summary>The external inputs of a configuration: environment, overrides and files.</summary>
internal sealed record HoconParseOptions
{
    /// <summary>
    /// Looks up an environment variable for a substitution that matches no setting. If null, the environment is not used.
    /// </summary>
    public Func<string, string?>? Environment { get; init; }

    /// <summary>
    /// Whether an unresolved required substitution is kept as the text <c>${NAME}</c> instead of causing an error.
    /// </summary>
    public bool KeepsUndefined { get; init; }

    /// <summary>
    /// The base directory for includes in text that does not come from a file. If null, such includes find nothing.
    /// </summary>
    public string? BaseDirectory { get; init; }

    /// <summary>
    /// Overrides of the form <c>path=value</c>. They are applied before substitutions are resolved, so values that depend on an
    /// overridden setting change with it.
    /// </summary>
    public IReadOnlyList<string> Overrides { get; init; } = [];

    /// <summary>
    /// Reads a file by its full path, returning null if it is missing. If this property is null, text cannot include files, and
    /// <see cref="HoconDocument.ParseFile"/> reads from disk.
    /// </summary>
    public Func<string, byte[]?>? ReadFile { get; init; }
}
