namespace FedActors.Network.Server;

/// <summary>Carries one aggregator's follow-up queries on the sites' sessions.</summary>
internal sealed class FollowUpLinks(SessionHub hub) : IFollowUpLinks
{
    private readonly RoundFrames _frames = new();

    /// <summary>
    /// Returns an answer as an input, or null unless it is the first to the session's last query. A flood of large answers
    /// therefore never reaches the mailbox, and one buffer suffices: the aggregator is done with it before it asks again.
    /// </summary>
    public static RunInput? InputOf(NodeSession session, WireMessage.FollowUpAnswer answer)
    {
        if (session.Asked is not { } asked || (asked.Key, asked.Number) != (answer.Key, answer.Number)
            || ReferenceEquals(asked, session.Answered))
        {
            return null;
        }

        session.Answered = asked;
        session.Answer.ResetWrittenCount();
        session.Answer.Write(answer.Values.Span);
        return new RunInput.FollowUpAnswer(
            session.Client, session.Incarnation, answer.Key, answer.Number, session.Answer.WrittenMemory);
    }

    public int AnswerBytesMax(PlannedSlot site) =>
        SessionOf(site) is { } session && session.Peer.Quota.UploadBytes.Take(0) <= TimeSpan.Zero ? session.AnswerBytesMax : 0;

    public void Send(PlannedSlot site, TaskKey key, int number, byte[] query)
    {
        NodeSession? session = SessionOf(site);
        session?.SendNow(SessionFrames.Of(session.Asked = new WireMessage.FollowUp(key, number, query), _frames));
    }

    private NodeSession? SessionOf(PlannedSlot site) =>
        hub.Find(site.Client) is { AnswersFollowUps: true, IsClosing: false } session && session.Terms?.FollowUps == this
            && session.Incarnation == site.Incarnation ? session : null;
}
