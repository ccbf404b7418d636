namespace FedActors.Core.Leadership;

/// <summary>One life of a seed process: a restarted seed is another holder, so that it never inherits its own old epoch.</summary>
/// <param name="Boot">128 random bits, drawn when the process started.</param>
public readonly record struct SeedIncarnation(string Name, Guid Boot)
{
    /// <summary>The form in which stores keep it: name, slash, 32 hexadecimal digits.</summary>
    public override string ToString() => $"{Name}/{Boot:n}";

    /// <summary>Reads <see cref="ToString"/>'s form.</summary>
    /// <exception cref="FormatException">The text is of another form.</exception>
    public static SeedIncarnation Parse(string text)
    {
        int slash = text.LastIndexOf('/');
        return slash > 0 && Guid.TryParseExact(text[(slash + 1)..], "n", out Guid boot)
            ? new SeedIncarnation(text[..slash], boot)
            : throw new FormatException($"\"{text}\" is not a seed's incarnation; the form is name/32 hexadecimal digits.");
    }
}

/// <summary>
/// Processes that were said to be gone and held a later lease nevertheless. Two seeds that refuse each other's sessions would otherwise take
/// the lease from each other for ever; of whom it was said wrongly once, it is not believed again.
/// </summary>
internal sealed class FalseDeaths
{
    private const int RememberedMax = 16;

    private readonly List<(SeedIncarnation Seed, Epoch Epoch, bool Falsely)> _declared = [];

    /// <summary>Whether that process may be taken for gone.</summary>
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
