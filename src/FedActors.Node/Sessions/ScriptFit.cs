using FedActors.Learning.Models;
using FedActors.Learning.Processes;

namespace FedActors.Node.Sessions;

/// <summary>Holds the model of a site's script against the one that a seed knows from its first model file.</summary>
internal sealed class ScriptFit(TrainerTensors tensors, ModelRest? rest, ModelOptions options, ILogger log) : IFollowingFit
{
    private const string WriteFirst = "write the seeds' model.from by \"fedactors model first\" with this script";

    private readonly TaskCompletionSource<ModelShape> _wanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _warnedFor;

    public Task<ModelShape> Wanted => _wanted.Task;

    public bool Follows(ModelShape run) => ProcessModel.CanFollow(tensors, run, options.Trained) && _wanted.TrySetResult(run);

    public string? Advice(ModelShape run) =>
        run.Tensors.All(tensor => tensors.Find(tensor.Name)?.Shape.SequenceEqual(tensor.Dimensions) == true)
            ? $"The run trains other tensors of the same model. Set the same training.parameters here and at the seeds, "
                + $"or {WriteFirst}."
            : null;

    public string? Validate(WelcomeTerms terms, ModelShape run)
    {
        bool isFrozen = terms.Rest is { } digest && rest?.FrozenDigests.Contains(digest) != true;
        if (isFrozen || (terms.Kept is { } kept && rest?.KeptDigest is { } own && own != kept))
        {
            (Sha256Digest? here, Sha256Digest? there) = isFrozen
                ? (rest?.FrozenDigest, terms.Rest) : (rest!.KeptDigest, terms.Kept);
            return $"{tensors.Describe(isFrozen)} differ from those of run '{terms.RunId}': their digest is "
                + $"{here?.Short ?? "none"} here and {there?.Short} at the seeds. Let the script load the same weights in the "
                + "same type as the one that wrote the seeds' first model, "
                + "or name a copy of that file in this node's model.from. Then restart the node.";
        }

        if (_warnedFor != terms.RunId)
        {
            _warnedFor = terms.RunId;
            WarnOfMissingRoles(terms, run);
        }

        return null;
    }

    private void WarnOfMissingRoles(WelcomeTerms terms, ModelShape run)
    {
        string[] Sent(string role) =>
            [.. run.Tensors.Where(tensor => !tensor.IsBuffer && tensors.Find(tensor.Name)?.Role == role).Select(tensor =>
                tensor.Name)];
        if (options.Trained.Count == 0 && Sent(TrainerMessage.Tensor.Frozen) is [_, ..] frozen)
        {
            Warn($"which tensors are frozen ({TensorPatterns.Some(frozen, 3)}), so these travel and get any noise of the run");
        }

        if (Sent(TrainerMessage.Tensor.Buffer) is [_, ..] buffers)
        {
            Warn($"which tensors are buffers ({TensorPatterns.Some(buffers, 3)}), so these take the strategy's step");
        }

        if (terms.Rest is null && tensors.Arranged?.FrozenDigest is not null)
        {
            Warn("the digest of the frozen base, so the sites' bases are not compared");
        }

        void Warn(string found) => log.Event(
            LogLevel.Warning, "tensor-roles",
                $"the seeds of run {terms.RunId} do not know {found}. Use seeds of this release, and {WriteFirst}");
    }
}
