namespace FedActors.Storage.Failures;

/// <summary>
/// A store could not do what it was asked, for a reason that may pass: it is not reached, is too slow, or its disk is full. Asking again
/// is safe; what needs a person's hand first is a <see cref="Core.MalformedInputException"/> instead.
/// </summary>
/// <param name="doing">What was tried, such as "appending round 12 of run digits".</param>
internal sealed class StoreException(string store, string doing, string what, Exception? cause = null)
    : IOException($"{store}: {doing} failed. {what}", cause);
