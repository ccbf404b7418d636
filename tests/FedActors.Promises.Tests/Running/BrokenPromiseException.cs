using System.Diagnostics.CodeAnalysis;

namespace FedActors.Promises.Tests.Running;

/// <summary>Why a check has failed. A known gap names one of these.</summary>
internal enum Reason
{
    NoModel,
    PoorModel,
    ClassLost,
    JoiningDoesNotPay,
    TrainingStopped,
    NewcomerIgnored,
    NoScore,
    WrongScore,
    OtherTestRows,
    NotNamed,
    FalseAlarm,
    AdviceFails,
    NotShown,
    OtherMethod,
    Disclosed,
    Refused,
    WrongOutput,

    /// <summary>A site has kept back the data for a good model, and a message says so. The check then passes.</summary>
    OnlyWarned,
}

/// <summary>FedActors has broken a promise. Any other exception is a fault of the check, and can never be a known gap.</summary>
internal sealed class BrokenPromiseException(Reason reason, string message) : Exception(message)
{
    public Reason Reason => reason;
}

internal static class Promise
{
    /// <summary>Returns the message with which a command or run has stopped.</summary>
    public static string RequireStop(Func<object> attempt, string name)
    {
        try
        {
            attempt();
        }
        catch (BrokenPromiseException stop) when (stop.Reason is Reason.Refused or Reason.NoModel)
        {
            return stop.Message;
        }

        throw new BrokenPromiseException(Reason.NotNamed, $"{name} succeeds without a question.");
    }

    public static void Require([DoesNotReturnIf(false)] bool holds, Reason reason, string otherwise)
    {
        if (!holds)
        {
            throw new BrokenPromiseException(reason, otherwise);
        }
    }
}
