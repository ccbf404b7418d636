namespace FedActors.Analyses.Primitive;

/// <summary>The capabilities that a study uses, or that a node announces.</summary>
internal readonly record struct Edition
{
    private ulong Bits { get; init; }

    /// <summary>The edition of a study whose JSON states none. Releases mark only the absence of the trial model.</summary>
    public static Edition Unmarked { get; } = new Edition().With(Capability.TreeTrial);

    /// <summary>The rules of a private study. They are fixed with its sites, so a resumed run keeps them.</summary>
    public PrivateRecipe Recipe { get; init; }

    public bool Has(Capability capability) => (Bits & ToBit(capability)) != 0;

    public Edition With(Capability capability, bool isUsed = true) =>
        this with { Bits = isUsed ? Bits | ToBit(capability) : Bits & ~ToBit(capability) };

    public IEnumerable<Capability> ListCapabilities() => Enum.GetValues<Capability>().Where(Has);

    public override string ToString() => $"{string.Join(", ", ListCapabilities())}; recipe {Recipe}";

    private static ulong ToBit(Capability capability) => 1UL << (int)capability;
}
