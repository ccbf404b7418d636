namespace FedActors.Core.Execution;

/// <summary>Runs local training: on a work pool in real nodes, and in virtual time in the simulator.</summary>
internal interface ITrainingService
{
    /// <summary>Starts training; answers with <see cref="ClientInput.Trained"/> or <see cref="ClientInput.TrainingFailed"/>.</summary>
    void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo);

    /// <summary>
    /// Stops the task's training after the current step, if it is still running. The partial result is still delivered.
    /// </summary>
    void Finish(TaskKey key);

    /// <summary>
    /// Confirms the state that the site saved provisionally for the given round, once the update for that round has been
    /// counted. Must return quickly.
    /// </summary>
    void Settle(ClientId client, RoundNumber round);

    /// <summary>Cancels the task's training, if it is still running.</summary>
    void Cancel(TaskKey key);
}
