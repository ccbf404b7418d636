namespace FedActors.Core;

/// <summary>
/// External data (a data set, a model file, a journal) is missing, damaged or unusable. The command line exits with code 3.
/// </summary>
/// <param name="source">The file or other source of the data.</param>
/// <param name="message">
/// The location of the error (line, column, offset), followed by the value found, the allowed values and the fix.
/// </param>
internal class MalformedInputException(string source, string message) : Exception(ShownText.WithSource(source, message))
{
    public string Origin { get; } = source;
}
