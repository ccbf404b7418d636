namespace FedActors.Learning.Models;

/// <summary>
/// What a model has beside the tensors that travel. Files hold both, so that they give the model that was measured.
/// </summary>
/// <param name="tensors">The tensors that do not travel; asked for once, when they are first needed.</param>
internal sealed class ModelRest(Func<IReadOnlyList<StoredTensor>> tensors, TensorRoles? roles = null)
{
    private readonly Lazy<IReadOnlyList<StoredTensor>> _tensors = new(tensors, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>
    /// The digests by which the floating-point tensors may be known: a file may name them otherwise than a trainer.
    /// </summary>
    public IEnumerable<Sha256Digest> FrozenDigests { get; init; } = [];

    /// <summary>Null if all floating-point tensors travel.</summary>
    public Sha256Digest? FrozenDigest => FrozenDigests.Cast<Sha256Digest?>().FirstOrDefault();

    public Sha256Digest? KeptDigest => roles?.KeptDigest is { } digest ? Sha256Digest.Parse(digest) : null;

    public static ModelRest Of(WeightsFile first) => new(() => first.Stored.Tensors, first.Roles);

    /// <summary>Gets the tensors now, while their trainer is known to work.</summary>
    public void Fetch() => _ = _tensors.Value;

    /// <summary>The whole model.</summary>
    /// <param name="trained">The tensors that travel. What a strategy shares beside them is left out.</param>
    /// <param name="everyName">Whether a tied tensor is written under each of its names, as PyTorch's state_dict has it.</param>
    public TensorFile Join(TensorFile trained, IReadOnlyDictionary<string, string> notes, bool everyName = true)
    {
        var whole = new Dictionary<string, StoredTensor>(StringComparer.Ordinal);
        foreach (StoredTensor tensor in trained.Tensors.Concat(_tensors.Value))
        {
            IReadOnlyList<string> names = roles?.NamesOf(tensor.Name) ?? [tensor.Name];
            if (!tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            {
                foreach (string name in everyName ? names : names.Take(1))
                {
                    whole.TryAdd(name, tensor.Named(name));
                }
            }
        }

        return new TensorFile([.. whole.Values], roles?.AddTo(notes) ?? notes);
    }
}
