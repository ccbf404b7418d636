namespace FedActors.Network.Client;

/// <summary>Compares the model described in a seed node's welcome message with the model that a node can train.</summary>
internal static class WelcomeShape
{
    public const string OtherRest = "the node's model has different values in the tensors that the run does not train";

    /// <summary>Returns the reason why the models do not match, or null if they do.</summary>
    /// <param name="terms">
    /// The terms from the seed node's welcome message. They list no tensors if the list does not fit in one message.
    /// </param>
    /// <param name="own">The shape that the node trains; null if it accepts any.</param>
    /// <param name="rest">The digest of the tensors that the node does not train; null if it trains all tensors.</param>
    /// <param name="fit">If not null, this object checks the untrained tensors, and their digest is not compared.</param>
    /// <param name="shape">The run's shape; null if neither side specifies one.</param>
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
            return $"the seed node sent an invalid model description: {error.Message}";
        }

        if (terms.Outline is { } expected && ShapeOutline.DigestOf(run) != expected.Digest)
        {
            return $"run '{terms.RunId}' trains tensors that differ from this node's ({Short(own ?? run)}). The run has too "
                + "many tensors to list here; run \"fedactors model show\" on its initial model to compare them.";
        }

        // A strategy can add shared tensors. The node trains only the model's tensors, but its update also includes the
        // strategy's tensors.
        shape = run;
        return own is null || own.Equals(SharedLayout.ModelOf(run)) ? own is null || fit is not null || rest == terms.Rest ? null
                : $"run '{terms.RunId}' trains only some tensors, and the untrained tensors differ: their digest is "
                    + $"{rest?.Short ?? "none"} here and {terms.Rest?.Short ?? "none"} on the seed nodes. Give the node the "
                    + "same initial model as the seed nodes: use the same file in model.from or, for a generated model, the "
                    + "same random seed."
            : $"run '{terms.RunId}' trains a model with the tensors {Short(run)}; this node is set up for {Short(own)}. "
                + (fit?.Advice(SharedLayout.ModelOf(run))
                ?? "Give the node the same model section as the seed node. If the seed node's settings declare the numbers of "
                    + "features and classes, both must match the nodes' data. In the shapes shown, the features are the last "
                    + "dimension of the first tensor, and the classes are the length of the last tensor.");
    }

    /// <summary>
    /// Returns the reason why a node with matching tensors would still train a different model, or null if the architecture
    /// details match or either side does not specify them.
    /// </summary>
    public static string? ValidateDesign(WelcomeTerms terms, string? own) => own is null || terms.Design is not { } run || run == own ? null
        : $"run '{terms.RunId}' trains the model {ShownText.Shorten(run, 300, " ...")}; this node is set up for {own}. Give the "
            + "node the same model section as the seed node.";

    /// <summary>
    /// Returns the reason to send to the seed node after <see cref="Validate"/> has failed. A close frame holds only 123 bytes,
    /// so the reason names only the first tensor that differs.
    /// </summary>
    public static string Objection(ModelShape? own, ModelShape? run)
    {
        // Validate returns the node's own shape if it cannot read the run's shape.
        if (own is null || run is null || ReferenceEquals(own, run))
        {
            return "the node's model differs from the run's, or it cannot read the run's tensors";
        }

        string[] here = Listed(own), there = Listed(SharedLayout.ModelOf(run));
        int same = here.AsSpan().CommonPrefixLength(there);
        return same == here.Length && same == there.Length ? OtherRest
            : $"the node's model has different tensors: {here.ElementAtOrDefault(same) ?? "none"} where the run has "
                + $"{there.ElementAtOrDefault(same) ?? "none"}";

        static string[] Listed(ModelShape shape) =>
            [.. shape.Tensors.Select(tensor => $"{tensor.Name}[{InvariantText.Join('x', tensor.Dimensions)}]")];
    }

    private static string Short(ModelShape shape)
    {
        string text = shape.ToString();
        return ShownText.Shorten(text, 300, " ...");
    }
}
