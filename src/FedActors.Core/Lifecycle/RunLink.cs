namespace FedActors.Core.Lifecycle;

/// <summary>The place of a run in a line of runs, each of which repeats the first on later rows. See decision 88.</summary>
/// <param name="Line">The line's first run.</param>
/// <param name="Predecessor">The run of the line's last accepted model when the successor began.</param>
internal sealed record RunLink(string Line, string Predecessor)
{
    /// <summary>For a run that compares two models: the successor. Null for the successor itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Compared { get; init; }

    [JsonIgnore]
    public bool IsOfSuccessor => Compared is null;
}
