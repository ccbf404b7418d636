namespace FedActors.Data.Images;

/// <summary>How to handle images that cannot be read.</summary>
internal enum BrokenImages
{
    Skip,

    Refuse,
}
