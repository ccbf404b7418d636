namespace FedActors.Core.Receipts;

internal enum ReceiptDemand
{
    Off,

    /// <summary>
    /// Sites sign receipts if they can, and the receipts are stored. An update without a receipt is still counted.
    /// </summary>
    Accepted,
    Required,
}
