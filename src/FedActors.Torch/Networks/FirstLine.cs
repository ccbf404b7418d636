namespace FedActors.Torch.Networks;

/// <summary>Extracts the readable part of a libtorch error. The lines after the first are a native stack trace.</summary>
internal static class FirstLine
{
    /// <summary>Returns the first line of the message, without a final full stop.</summary>
    public static string Of(Exception error) => error.Message.Split('\n')[0].Trim().TrimEnd('.');
}
