namespace FedActors.Core.Clients;

/// <summary>
/// Why a node could not do its work. The type of an error decides, never its text, so the cause may leave the site. The names
/// are part of the protocol and the stored format.
/// </summary>
[JsonConverter(typeof(JsonStringEnumConverter<NodeFailure>))]
internal enum NodeFailure
{
    [JsonStringEnumMemberName("other")]
    Other,

    [JsonStringEnumMemberName("memory")]
    Memory,

    [JsonStringEnumMemberName("disk")]
    Disk,

    /// <summary>The training code has thrown an exception, crashed or stopped responding.</summary>
    [JsonStringEnumMemberName("trainer")]
    Trainer,

    /// <summary>The site's model has other tensors than the run's.</summary>
    [JsonStringEnumMemberName("model")]
    Model,

    /// <summary>A forward pass fits, but no training does. The node stays in the run, and declines to train.</summary>
    [JsonStringEnumMemberName("training-memory")]
    TrainingMemory,

    /// <summary>The training code has no examples for this task. The node stays in the run, and is asked again.</summary>
    [JsonStringEnumMemberName("no-examples")]
    NoExamples,
}

internal static class NodeFailures
{
    /// <summary>Returns the resource whose lack has caused the error, or null for any other error.</summary>
    public static NodeFailure? FindShortage(Exception? error) => error switch
    {
        null => null,
        OutOfMemoryException => NodeFailure.Memory,
        IOException failed when DiskRoom.IsUsedUp(failed) => NodeFailure.Disk,
        AggregateException many => many.InnerExceptions.Select(FindShortage).FirstOrDefault(found => found is not null),
        _ => FindShortage(error.InnerException),
    };

    /// <summary>Returns the cause as a clause about a site.</summary>
    public static string Describe(this NodeFailure failure) => failure switch
    {
        NodeFailure.Memory => "its node ran out of memory",
        NodeFailure.Disk => "its node ran out of disk space",
        NodeFailure.Trainer => "its trainer raised an error or crashed",
        NodeFailure.Model => "its model does not fit the run",
        NodeFailure.TrainingMemory => "its node has too little memory to train",
        NodeFailure.NoExamples => "it has no examples to train on",
        _ => "its node had an unexpected error",
    };
}
