namespace FedActors.Core.Payloads;

/// <summary>An automatic run's return to an earlier model, from which training continues.</summary>
/// <param name="Round">The round whose next model is the earlier one.</param>
/// <param name="To">The round that made that model.</param>
internal sealed record ModelReturn(int Round, int To, Sha256Digest Model, ReturnCause Cause)
{
    public string Describe() => $"the run goes back to the model of round {To}, " + Cause switch
    {
        ReturnCause.Newcomer => "which has the lowest validation loss, so that a site that it lacks can score it",
        ReturnCause.WorseFit => "because the last layer that was fitted to the sites' sums had a higher validation loss",
        _ => "which has the classes of an absent site, so that a new site can add its own",
    };
}

[JsonConverter(typeof(JsonStringEnumConverter<ReturnCause>))]
internal enum ReturnCause
{
    Newcomer,
    WorseFit,
    AbsentClasses,
}
