namespace FedActors.Core.Execution;

/// <summary>
/// Runs an actor's turn on the thread that sent its message, after the send has returned. In a short round, waking another thread costs
/// more than the turn itself. Only a sender that holds no lock and has nothing urgent to do next may offer its thread.
/// </summary>
internal static class Handoff
{
    [ThreadStatic]
    private static bool s_isOffered;

    [ThreadStatic]
    private static IThreadPoolWorkItem? s_next;

    /// <summary>Offers this thread to the first work that is queued before the result is disposed. The work runs within that disposal.</summary>
    public static Offer OfferThread()
    {
        bool isOutermost = !s_isOffered;
        s_isOffered = true;
        return new Offer(isOutermost);
    }

    /// <summary>Runs work on this thread if it is offered and free, and otherwise on the thread pool.</summary>
    public static void Queue(IThreadPoolWorkItem work)
    {
        if (s_isOffered && s_next is null)
        {
            s_next = work;
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        }
    }

    /// <summary>Sends a message, and offers this thread for the turn that takes it.</summary>
    public static TellResult Tell<TMessage>(IInbox<TMessage> inbox, TMessage message)
        where TMessage : class
    {
        using (OfferThread())
        {
            return inbox.Tell(message);
        }
    }

    /// <summary>A ref struct, so that an offer cannot span an await.</summary>
    public readonly ref struct Offer(bool isOutermost)
    {
        public void Dispose()
        {
            if (!isOutermost)
            {
                return;
            }

            IThreadPoolWorkItem? next = s_next;
            (s_isOffered, s_next) = (false, null);
            next?.Execute();
        }
    }
}
