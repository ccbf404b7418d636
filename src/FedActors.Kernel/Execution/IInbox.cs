namespace FedActors.Core.Execution;

/// <summary>Where messages for one receiver go, whoever drives it. Those of one sender arrive in the order they were told, or not at all.</summary>
public interface IInbox<in TMessage>
{
    /// <summary>Puts a message down without waiting and says what became of it.</summary>
    TellResult Tell(TMessage message);
}
