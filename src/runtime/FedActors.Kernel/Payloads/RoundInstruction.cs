namespace FedActors.Core.Payloads;

/// <summary>What a Flower app's server, which runs on the starter's machine, asks of one round (decision 116).</summary>
/// <param name="Messages">The text for each of <paramref name="Sites"/>, or one text for all. Only trainers read it.</param>
/// <param name="Sites">The numbers of the chosen sites; null for every site.</param>
internal sealed record RoundInstruction(int Round, IReadOnlyList<string> Messages, IReadOnlyList<int>? Sites = null)
{
    /// <summary>A message must fit into a task.</summary>
    public const int MessageLengthMax = 8192;

    /// <summary>Whether the run ends instead of beginning the round.</summary>
    public bool Ends { get; init; }

    /// <summary>Why the server has failed, if that ends the run.</summary>
    public string? Failure { get; init; }

    public static RoundInstruction End(int round, string? failure = null) => new(round, []) { Ends = true, Failure = failure };

    /// <summary>Returns why a seed node refuses the instruction, or null.</summary>
    public string? Validate()
    {
        if (Round < 1 || Messages is null || Messages.Count != (Ends ? 0 : Sites?.Count ?? 1))
        {
            return "an instruction needs a round from 1, and either one message or one for each of its sites";
        }

        bool fits = Messages.All(text => text?.Length <= MessageLengthMax) && !(Failure?.Length > MessageLengthMax);
        return fits ? null : $"a message of an instruction may have at most {MessageLengthMax} characters";
    }

    public bool Chooses(int site) => Sites?.Contains(site) != false;

    public string? FindMessage(ClientId site) =>
        Sites is null ? Messages[0] : Messages.Where((_, at) => Sites[at] == site.Value).FirstOrDefault();
}

/// <summary>A run waits for a <see cref="RoundInstruction"/>.</summary>
/// <param name="Round">The round that would begin; 0 if the run does not wait for an instruction now.</param>
/// <param name="Sites">The numbers of the sites that can take part.</param>
internal sealed record InstructionRequest(int Round, IReadOnlyList<int> Sites)
{
    public static InstructionRequest None { get; } = new(0, []);
}
