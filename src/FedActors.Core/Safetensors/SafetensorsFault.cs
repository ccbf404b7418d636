using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Protocol;

/// <summary>
/// Why a safetensors file was refused. The names up to <see cref="MetadataIncompleteBuffer"/> are those of the format's library.
/// </summary>
public enum SafetensorsFault
{
    None,
    HeaderTooSmall,
    HeaderTooLarge,
    InvalidHeaderLength,
    InvalidHeader,
    InvalidHeaderDeserialization,

    /// <summary>Tensors overlap, leave a hole, do not begin at 0, or end before they begin.</summary>
    InvalidOffset,

    /// <summary>A tensor's shape and type take another number of bytes than its offsets.</summary>
    TensorInvalidInfo,

    /// <summary>The size of a tensor cannot be computed in 64 bits.</summary>
    ValidationOverflow,

    /// <summary>A tensor of a type smaller than a byte does not end at a byte.</summary>
    MisalignedSlice,

    /// <summary>The file is shorter or longer than header and tensors together.</summary>
    MetadataIncompleteBuffer,
    DuplicateName,
    TypeNotSupported,

    /// <summary>The tensors are not those of the expected model, or no model of ours can have their shape.</summary>
    ShapeMismatch,
}

/// <summary>What is wrong with a file: the reason for programs and a sentence for people.</summary>
/// <param name="message">Names and shapes in it come from the file, so that it can be very long.</param>
/// <param name="surplus">How many bytes the file has beyond what its head describes; negative where some are missing, 0 where that is not the flaw.</param>
public sealed class SafetensorsException(SafetensorsFault fault, string message, long surplus = 0) : Exception(message)
{
    // Names and shapes come from the file and can be millions of characters long.
    private const int MessageMax = 400;

    public SafetensorsFault Fault => fault;

    public long Surplus => surplus;

    /// <summary>The sentence, cut to a length that fits a log line or an answer.</summary>
    public string ShortMessage => ShownText.Shorten(Message, MessageMax, " ...");

    /// <summary>The exception that also says which file it is, its text beginning with the reason's name.</summary>
    internal MalformedInputException In(string source) => new(source, $"{Fault}: {ShortMessage}");
}

internal static class SafetensorsFaults
{
    /// <summary>Refuses a file.</summary>
    public static void Require(this SafetensorsFault fault, [DoesNotReturnIf(false)] bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] ref MessageUnless found)
    {
        if (!holds)
        {
            throw new SafetensorsException(fault, found.ToString());
        }
    }
}
