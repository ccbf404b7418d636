namespace FedActors.Core.Leadership;

/// <summary>
/// Identifies one process of a seed node. A restarted seed node is a different lease holder, so it never inherits its old
/// epoch.
/// </summary>
/// <param name="Boot">128 random bits, generated when the process started.</param>
internal readonly record struct SeedIncarnation(string Name, Guid Boot)
{
    /// <summary>Returns the stored form: the name, a slash and 32 hexadecimal digits.</summary>
    public override string ToString() => $"{Name}/{Boot:n}";

    /// <summary>Parses the format of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a name followed by a slash and 32 hexadecimal digits.</exception>
    public static SeedIncarnation Parse(string text)
    {
        int slash = text.LastIndexOf('/');
        return slash > 0 && Guid.TryParseExact(text[(slash + 1)..], "n", out Guid boot)
            ? new SeedIncarnation(text[..slash], boot)
            : throw new FormatException($"\"{text}\" is not a seed node incarnation; expected a name, a slash and 32 "
                + "hexadecimal digits.");
    }
}

/// <summary>
/// Remembers seed node processes that were declared down but later held the lease again. Further failure reports about such a
/// process are ignored. Otherwise, two seed nodes that refuse each other's connections would keep taking the lease from each
/// other.
/// </summary>
internal sealed class FalseDeaths
{
    private const int RememberedMax = 16;

    private readonly List<(SeedIncarnation Seed, Epoch Epoch, bool Falsely)> _declared = [];

    /// <summary>Whether the given process may be declared down.</summary>
    public bool MayDeclare(SeedIncarnation seed) => !_declared.Exists(entry => entry.Seed == seed && entry.Falsely);

    public void Declare(SeedIncarnation seed, Epoch epoch)
    {
        _declared.RemoveAll(entry => entry.Seed == seed);
        if (_declared.Count == RememberedMax)
        {
            _declared.RemoveAt(0);
        }

        _declared.Add((seed, epoch, false));
    }

    public void Holds(LeaseView view)
    {
        int index = _declared.FindIndex(entry => entry.Seed == view.Holder && entry.Epoch.CompareTo(view.Epoch) < 0);
        if (index >= 0 && view.Left > TimeSpan.Zero)
        {
            _declared[index] = _declared[index] with { Falsely = true };
        }
    }
}
