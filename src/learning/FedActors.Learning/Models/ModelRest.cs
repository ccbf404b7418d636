namespace FedActors.Learning.Models;

/// <summary>
/// The tensors of a model that are not exchanged during training. Model files include them, so that a file holds exactly the
/// model that was evaluated.
/// </summary>
/// <param name="tensors">Returns the tensors. It is called when they are first needed.</param>
internal sealed class ModelRest(Func<IReadOnlyList<StoredTensor>> tensors, TensorRoles? roles = null)
{
    private readonly Lazy<IReadOnlyList<StoredTensor>> _tensors = new(tensors, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>
    /// The candidate digests of the frozen floating-point tensors. There may be several, because a model file and a trainer may
    /// name the tensors differently.
    /// </summary>
    public IEnumerable<Sha256Digest> FrozenDigests { get; init; } = [];

    /// <summary>The first candidate digest of the frozen tensors; null if all floating-point tensors are exchanged.</summary>
    public Sha256Digest? FrozenDigest => FrozenDigests.Cast<Sha256Digest?>().FirstOrDefault();

    public Sha256Digest? KeptDigest => roles?.KeptDigest is { } digest ? Sha256Digest.Parse(digest) : null;

    public static ModelRest Of(WeightsFile first) => new(() => first.Stored.Tensors, first.Roles);

    /// <summary>
    /// Loads the tensors immediately instead of on first use. Call this while the trainer process that holds them is still
    /// running.
    /// </summary>
    public void Fetch() => _ = _tensors.Value;

    /// <summary>Assembles the complete model.</summary>
    /// <param name="trained">The exchanged tensors. Extra tensors that a strategy added are omitted from the result.</param>
    /// <param name="everyName">Whether a tied tensor is written under each of its names, as in PyTorch's state_dict.</param>
    public TensorFile Join(TensorFile trained, IReadOnlyDictionary<string, string> notes, bool everyName = true)
    {
        var whole = new Dictionary<string, StoredTensor>(StringComparer.Ordinal);
        IEnumerable<StoredTensor> empty = roles?.ListEmpty() ?? [];
        foreach (StoredTensor tensor in trained.Tensors.Select(RestoreType).Concat(_tensors.Value).Concat(empty))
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

    /// <summary>Returns a warning for each integer tensor whose mean shows that the sites have different values.</summary>
    public string[] ListDisputes(TensorFile trained) =>
    [
        .. trained.Tensors.Where(tensor => roles?.Agreed?.GetValueOrDefault(tensor.Name)?.IsDisputed(tensor) == true)
            .Select(tensor => $"the model is incomplete: the sites do not agree on {tensor.Name}, so it has their rounded mean."),
    ];

    private StoredTensor RestoreType(StoredTensor exchanged) =>
        roles?.Agreed?.GetValueOrDefault(exchanged.Name)?.Convert(exchanged) ?? exchanged;
}
