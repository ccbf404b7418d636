namespace FedActors.Analyses.Primitive;

/// <summary>
/// The rules by which a private study chooses its queries. Sites store their answers by query, so a released recipe never
/// changes. Messages carry its number.
/// </summary>
internal enum PrivateRecipe
{
    /// <summary>That of release 0.6.0 and earlier.</summary>
    First,

    /// <summary>Covers every peak, keeps rare outcomes, and reviews the trained model.</summary>
    Reviewed,

    /// <summary>The same for a model whose sites may change. Each site adds all of its noise.</summary>
    Elastic,
}
