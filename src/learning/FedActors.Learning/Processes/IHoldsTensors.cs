namespace FedActors.Learning.Processes;

/// <summary>A trainer that can list <see cref="TrainerMessage.Ready.Others"/>, and then keeps those tensors itself.</summary>
internal interface IHoldsTensors
{
    /// <summary>Answers a <see cref="TrainerMessage.Part"/> that comes without numbers.</summary>
    (TrainerMessage.Taken Text, float[] Numbers) Arrange(TrainerMessage.Part part);
}

internal static class PartRequests
{
    /// <param name="whole">The complete model; empty if the trainer has listed the tensors that it keeps.</param>
    public static (TrainerMessage.Taken Text, float[] Numbers) Answer(
        ITrainerProgram program, TrainerMessage.Part part, float[] whole) =>
        program is IHoldsTensors holder && whole is []
            ? holder.Arrange(part)
            : (new TrainerMessage.Taken(0) { ExamplePrivacyFlaw = program.TrainOnly(part.Trained, whole) }, []);
}
