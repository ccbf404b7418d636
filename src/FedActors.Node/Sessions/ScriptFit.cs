using FedActors.Learning.Models;
using FedActors.Learning.Processes;

namespace FedActors.Node.Sessions;

/// <summary>
/// Checks that the model in a site's script matches the model that the seed node loaded from the initial model file.
/// </summary>
internal sealed class ScriptFit(TrainerTensors tensors, ModelRest? rest, ModelOptions options, ILogger log) : IFollowingFit
{
    private const string WriteFirst = "create the seed nodes' initial model (model.from) by running \"fedactors model first\" "
        + "with this script";

    private readonly TaskCompletionSource<ModelRequest> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _warnedFor;

    public Task<ModelRequest> Wanted => _wanted.Task;

    /// <summary>Whether the node can still take the untrained tensors from the run's initial model.</summary>
    public bool MayFetch { get; init; }

    public bool Fetches(WelcomeTerms terms, ModelShape run) =>
        MayFetch && (HasOtherFrozen(terms) || HasOtherKept(terms)) && _wanted.TrySetResult(new(run, terms.RunId));

    public bool Follows(ModelShape run) =>
        ProcessModel.CanFollow(tensors, run, options.Trained) && _wanted.TrySetResult(new(run, FetchesFrom: null));

    public string? Advice(ModelShape run) =>
        run.Tensors.All(tensor => tensors.Find(tensor.Name)?.Shape.SequenceEqual(tensor.Dimensions) == true)
            ? "The run trains different tensors of the same model. Set the same training.parameters here and on the seed "
                + $"nodes, or {WriteFirst}."
            : null;

    public string? Validate(WelcomeTerms terms, ModelShape run)
    {
        bool isFrozen = HasOtherFrozen(terms);
        if (isFrozen || HasOtherKept(terms))
        {
            (Sha256Digest? here, Sha256Digest? there) = isFrozen
                ? (rest?.FrozenDigest, terms.Rest) : (rest!.KeptDigest, terms.Kept);
            return $"{tensors.Describe(isFrozen)} differ from those of run '{terms.RunId}': their digest is "
                + $"{here?.Short ?? "none"} here but {there?.Short} on the seed nodes. Make the script load the same weights, "
                + "with the same data type, as the script that wrote the seed nodes' initial model, or set this node's "
                + "model.from to a copy of that file. Then restart the node.";
        }

        if (_warnedFor != terms.RunId)
        {
            _warnedFor = terms.RunId;
            WarnOfMissingRoles(terms, run);
        }

        return null;
    }

    private bool HasOtherFrozen(WelcomeTerms terms) => terms.Rest is { } digest && rest?.FrozenDigests.Contains(digest) != true;

    private bool HasOtherKept(WelcomeTerms terms) => terms.Kept is { } kept && rest?.KeptDigest is { } own && own != kept;

    private void WarnOfMissingRoles(WelcomeTerms terms, ModelShape run)
    {
        string[] Sent(string role) =>
            [.. run.Tensors.Where(tensor => !tensor.IsBuffer && tensors.Find(tensor.Name)?.Role == role).Select(tensor =>
                tensor.Name)];
        if (options.Trained.Count == 0 && Sent(TrainerMessage.Tensor.Frozen) is [_, ..] frozen)
        {
            Warn($"which tensors are frozen ({TensorPatterns.Some(frozen, 3)}), so these tensors are transmitted and receive "
                + "any noise that the run adds");
        }

        if (Sent(TrainerMessage.Tensor.Buffer) is [_, ..] buffers)
        {
            Warn($"which tensors are buffers ({TensorPatterns.Some(buffers, 3)}), so the strategy updates these tensors as if "
                + "they were parameters");
        }

        if (terms.Rest is null && tensors.Arranged?.FrozenDigest is not null)
        {
            Warn("the digest of the frozen base, so they cannot check that all sites use the same base model");
        }

        void Warn(string found) => log.Event(
            LogLevel.Warning, "tensor-roles",
                $"the seed nodes of run {terms.RunId} do not know {found}. Run the same FedActors release on the seed nodes as "
                + $"on this node, and {WriteFirst}");
    }
}
