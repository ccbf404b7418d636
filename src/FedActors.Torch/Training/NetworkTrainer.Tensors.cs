using Entry = FedActors.Learning.Processes.TrainerMessage.Tensor;

namespace FedActors.Torch.Training;

// Which of a user's tensors are in the vector, and what becomes of the others.
internal sealed partial class NetworkTrainer : IHoldsTensors
{
    // Null for a built-in network, whose tensors FedActors knows without a trainer.
    private ModuleState? _state;

    public (TrainerMessage.Taken Text, float[] Numbers) Arrange(TrainerMessage.Part part)
    {
        ModuleState state = _state ?? throw NotStarted();
        Tensors.ResetOtherBuffers();
        if (part.SaveTo is { } path)
        {
            // A node holds the file of a confined trainer open.
            using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            state.ToFile(part.Trained).Write(file.Write);
            return (new TrainerMessage.Taken(0), []);
        }

        Entry[] sent = [.. part.Trained.Select(state.Find)], rest = [.. state.All.Except(sent)];
        if (part.File is { } given)
        {
            state.Load(new WeightsFile(given), rest.Union(sent.Where(entry => entry.Role == Entry.Kept)));
        }

        Tensors = new NetworkTensors(Network.Module, [.. sent.Select(entry => entry.Name)]);
        var values = new float[Tensors.Length];
        Tensors.Save(values);
        var taken = new TrainerMessage.Taken(0)
        {
            FrozenDigest = state.ComputeDigest(rest.Where(entry => entry.Role != Entry.Kept)),
            KeptDigest = state.ComputeDigest(rest.Where(entry => entry is { Role: Entry.Kept, IsCounter: false })),
            ExamplePrivacyFlaw = PrivacyFlaw(),
        };
        return (taken, values);
    }

    private NetworkTensors SelectTensors()
    {
        if (Network.IsBuiltIn)
        {
            return new NetworkTensors(Network.Module);
        }

        bool unfreezes = Unfreezing.IsExpected(Network);
        if (unfreezes)
        {
            Warn("the training code sets requires_grad or overwrites weights, so the parameters that are frozen now are sent "
                + "too, unless training.parameters lists the trained ones");
        }

        _state = new ModuleState(Network.Module, sendsFrozen: unfreezes);
        return new NetworkTensors(Network.Module, [.. _state.Sent.Select(entry => entry.Name)]);
    }

    private TrainerMessage.Ready AddTensors(TrainerMessage.Ready ready) => _state is null ? ready : ready with
    {
        Parameters = _state.Sent,
        Others = [.. _state.All.Except(_state.Sent)],
        Empty = _state.Empty is [] ? null : _state.Empty,
        LoadsFreshModule = true,
        LastParameter = _state.LastParameter,
    };
}
