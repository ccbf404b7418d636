namespace FedActors.Computations.Agreement;

/// <summary>The sites' tables do not go together; the message names the sites, what each has, and the setting that mends it.</summary>
internal sealed class AgreementException(string message) : Exception(message)
{
    /// <summary>The setting of the run's analyses to correct, such as <c>reference</c>; null if it is none in particular.</summary>
    public string? Setting { get; init; }

    /// <summary>Whether the run's file is wrong, so that waiting for a site to correct its table would not help.</summary>
    public bool IsOfSettings => Setting is not null;
}
