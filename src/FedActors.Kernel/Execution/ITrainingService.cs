namespace FedActors.Core.Execution;

/// <summary>Where local training runs: a work pool in real nodes, virtual time in the simulator.</summary>
public interface ITrainingService
{
    /// <summary>Starts training; answers with <see cref="ClientInput.Trained"/> or <see cref="ClientInput.TrainingFailed"/>.</summary>
    void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo);

    /// <summary>Ends the training of that task, if it still runs, after the step it is at; it answers with what is done by then.</summary>
    void Finish(TaskKey key);

    /// <summary>The update of that round has been counted: what the centre kept for it provisionally holds. Quick.</summary>
    void Settle(ClientId client, RoundNumber round);

    /// <summary>Stops the training of that task, if it still runs.</summary>
    void Cancel(TaskKey key);
}
