namespace FedActors.Jobs;

/// <summary>A scenario's cue, and the name of the site or "the leader".</summary>
internal sealed record NamedCue(string Subject, Cue Cue)
{
    /// <summary>Returns every reason why a site's cues cannot happen as they are written.</summary>
    public static IEnumerable<string> Validate(Site site)
    {
        Cue[] changes = [.. site.Cues.Where(cue => cue.Kind != CueKind.SlowDown)];
        bool isPresent = changes is not [{ Kind: CueKind.Join }, ..];
        foreach ((int index, Cue cue) in changes.Index())
        {
            bool isPossible = cue.Kind switch
            {
                CueKind.Join => index == 0,
                CueKind.DropOut => isPresent,
                _ => !isPresent,
            };
            if (!isPossible || (index > 0 && !Follows(cue, changes[index - 1])))
            {
                yield return $"{new NamedCue(site.Name, cue)}, which does not follow from its earlier events. A site may join "
                    + "first, and then drop out and return in turn, each later than the last.";
            }

            isPresent = cue.Kind != CueKind.DropOut;
        }
    }

    public bool IsReached(int rounds, TimeSpan elapsed) => Cue.Round is { } round ? round <= rounds : Cue.At <= elapsed;

    public override string ToString() =>
        Cue.Round is { } round ? $"{Subject} {Cue.Verb} in round {round}" : $"{Subject} {Cue.Verb} at {Cue.At.TotalSeconds} s";

    /// <summary>A round and a time cannot be compared in advance.</summary>
    private static bool Follows(Cue cue, Cue earlier) => (cue.Round, earlier.Round) switch
    {
        ({ } round, { } before) => round > before,
        (null, null) => cue.At > earlier.At,
        _ => true,
    };
}
