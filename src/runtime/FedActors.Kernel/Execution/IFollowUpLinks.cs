namespace FedActors.Core.Execution;

/// <summary>Sends an aggregator's follow-up queries. The answers return as <see cref="RunInput.FollowUpAnswer"/>.</summary>
internal interface IFollowUpLinks
{
    /// <summary>Returns the size of the largest answer that the site can send now; 0 if it can send none.</summary>
    int AnswerBytesMax(PlannedSlot site);

    void Send(PlannedSlot site, TaskKey key, int number, byte[] query);
}
