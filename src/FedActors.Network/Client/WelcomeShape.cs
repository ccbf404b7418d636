namespace FedActors.Network.Client;

/// <summary>The model as a welcome describes it, held against the one a node can train.</summary>
internal static class WelcomeShape
{
    public const string OtherRest = "the node's model has other values in the tensors that the run does not train";

    /// <summary>Why the two do not go together, as a sentence; null where they do.</summary>
    /// <param name="terms">What the seed said; no tensors where they are too many for one message.</param>
    /// <param name="own">What the node trains; null where it takes anything.</param>
    /// <param name="rest">The digest of what it does not train of its model; null where it trains all.</param>
    /// <param name="fit">If given, it compares the rest instead.</param>
    /// <param name="shape">The model; null where neither side says.</param>
    public static string? Validate(WelcomeTerms terms, ModelShape? own, Sha256Digest? rest, out ModelShape? shape, IModelFit? fit = null)
    {
        shape = own;
        if (terms.Tensors.Count == 0 && (terms.Outline is null || own is null))
        {
            return null;
        }

        ModelShape run;
        try
        {
            run = terms.Outline is { } outline && own is not null ? SharedLayout.Of(own, outline.Vectors, outline.Numbers)
                : ModelShape.Of([.. terms.Tensors.Select(tensor => (tensor.Name, tensor.Dimensions.ToArray()))])
                    .WithBuffers(terms.Tensors.Where(tensor => tensor.IsBuffer).Select(tensor => tensor.Name).ToHashSet().Contains);
        }
        catch (Exception error) when (error is ArgumentException or OverflowException)
        {
            return $"the seed describes a model that cannot be: {error.Message}";
        }

        if (terms.Outline is { } expected && ShapeOutline.DigestOf(run) != expected.Digest)
        {
            return $"run '{terms.RunId}' trains other tensors than this node, which is set up for {Short(own ?? run)}. They are too many "
                + "to be listed here; compare with \"fedactors model show\" of the run's first model.";
        }

        // A strategy may share more than the model: the node trains the model, and sends a change for all of it.
        shape = run;
        return own is null || own.Equals(SharedLayout.ModelOf(run)) ? own is null || fit is not null || rest == terms.Rest ? null
                : $"run '{terms.RunId}' trains some tensors, and the others are not the same here: they have the digest {rest?.Short ?? "none"}, and {terms.Rest?.Short ?? "none"} at the seeds. "
                    + "Give the node the first model of the seeds: the same seed where it is drawn, or the same file in model.from."
            : $"run '{terms.RunId}' trains a model of the tensors {Short(run)}; this node is set up for {Short(own)}. "
                + (fit?.Advice(SharedLayout.ModelOf(run))
                ?? "Give the node the same model section as the seed; a seed whose data are declared has to declare the features that the nodes' data have "
                + "(the last number of the first tensor) and their classes (the length of the last).");
    }

    /// <summary>Why a node whose model has the run's tensors would still train another one; null if it would not, or one side does not say.</summary>
    public static string? ValidateDesign(WelcomeTerms terms, string? own) => own is null || terms.Design is not { } run || run == own ? null
        : $"run '{terms.RunId}' trains the model {ShownText.Shorten(run, 300, " ...")}; this node is set up for {own}. Give the node the same model section as the seed.";

    /// <summary>Tells the seed why <see cref="Validate"/> failed. A close frame holds 123 bytes, so it names only the first tensor that differs.</summary>
    public static string Objection(ModelShape? own, ModelShape? run)
    {
        // Validate gives the node's own shape back where it cannot read the run's.
        if (own is null || run is null || ReferenceEquals(own, run))
        {
            return "the node's model differs from the run's, or it cannot read the run's tensors";
        }

        string[] here = Listed(own), there = Listed(SharedLayout.ModelOf(run));
        int same = here.AsSpan().CommonPrefixLength(there);
        return same == here.Length && same == there.Length ? OtherRest
            : $"the node's model has other tensors: {here.ElementAtOrDefault(same) ?? "none"} where the run has {there.ElementAtOrDefault(same) ?? "none"}";

        static string[] Listed(ModelShape shape) => [.. shape.Tensors.Select(tensor => $"{tensor.Name}[{string.Join('x', tensor.Dimensions)}]")];
    }

    private static string Short(ModelShape shape)
    {
        string text = shape.ToString();
        return ShownText.Shorten(text, 300, " ...");
    }
}
